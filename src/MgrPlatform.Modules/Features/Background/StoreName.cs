using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Features.Background;

/// <summary>What work waits for while its record cannot be read or written.</summary>
internal static class StoreName
{
    public static string Of(ModuleHostOptions options) => options.IsSidecar ? "the sidecar's store" : "the monitors";
}
