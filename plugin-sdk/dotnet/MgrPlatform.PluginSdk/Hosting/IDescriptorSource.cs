using System.Runtime.InteropServices;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>A channel on which a descriptor can arrive with a response.</summary>
internal interface IDescriptorSource
{
    /// <returns>The descriptor that arrived last, which the caller closes; null if there is none.</returns>
    SafeHandle? TakeDescriptor();
}
