using MgrPlatform.Commands;

namespace MgrPlatform.Monitor.Services.Osd.ErasureCode;

/// <summary>
/// The rules of one of Ceph's erasure-code plugins. OSDs abort, and again on every restart, when they get a PG whose profile their plugin
/// rejects or whose pool size differs from what it computes. Both are therefore checked here before anything is stored. Pure.
/// </summary>
internal abstract class ErasureCodePlugin
{
    private const int InputOutput = 5; // EIO, which ceph-mon returns when it cannot load a plugin's library.

    private static readonly SortedDictionary<string, ErasureCodePlugin> Plugins = new(StringComparer.Ordinal)
    {
        ["clay"] = new ClayPlugin(),
        ["isa"] = new IsaPlugin(),
        ["jerasure"] = new JerasurePlugin(),
        ["lrc"] = new LrcPlugin(),
        ["shec"] = new ShecPlugin(),
    };

    /// <exception cref="CommandException">OSDs have no such plugin.</exception>
    public static ErasureCodePlugin Find(string name) => Plugins.TryGetValue(name, out var plugin)
        ? plugin
        : throw new CommandException(
            InputOutput, $"unknown erasure-code plugin '{name}'; choose one of {string.Join(", ", Plugins.Keys)}");

    /// <summary>Validates the parameters, fills in the plugin's defaults, and returns the resulting code.</summary>
    /// <exception cref="CommandException">The plugin would refuse the parameters, abort, or lose data with them.</exception>
    public abstract ErasureCode Read(ErasureCodeParameters parameters);
}
