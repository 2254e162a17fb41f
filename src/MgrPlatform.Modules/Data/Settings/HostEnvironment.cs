using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Modules.Data.Settings;

/// <summary>What the host gets from its owner. It holds none of the host's own services.</summary>
internal sealed record HostEnvironment(ModuleHostOptions Options, IModuleBackend Backend, TimeProvider Time, ILoggerFactory Loggers)
{
    private readonly long _started = Time.GetTimestamp();

    public ILogger Logger { get; } = Loggers.CreateLogger("MgrPlatform.Modules");

    public ILocalFiles Files { get; init; } = new LocalFiles(Options.HasWorkingCopies, Options.PackageDirectory);

    /// <summary>The command to suggest for enabling a module. The monitors require the flag while a standby lacks the module.</summary>
    public string EnableCommand(string module) =>
        $"ceph mgr module enable {module}{(!Options.IsSidecar && Backend.IsMissingOnStandby(module) ? " --force" : "")}";

    /// <summary>The state machines' clock: the time since the host was created.</summary>
    public TimeSpan Clock() => Time.GetElapsedTime(_started);

    /// <summary>The time by which modules' work is due. In a module's test it stands still, so never use it for a timeout.</summary>
    public DateTimeOffset WorkNow() => Options.WorkClock?.Invoke() ?? Time.GetUtcNow();
}
