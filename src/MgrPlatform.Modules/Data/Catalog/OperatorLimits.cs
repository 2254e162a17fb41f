using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>
/// The limits that an operator sets as options of a module. They override the manifest, which ceph-mgr's modules do not have.
/// </summary>
internal static class OperatorLimits
{
    public const string Memory = "memory_mib";

    private const string Deadline = "command_deadline_s";
    private const string Processes = "processes";
    private const string Data = "data_mib";
    private const int MaxDeadline = 30 * 24 * 3600; // The longest time that a timer supports.
    private const int MaxAmount = 1 << 24;

    /// <summary>The options reported to the cluster for every module, in addition to its own.</summary>
    public static ImmutableArray<OptionDeclaration> Declarations { get; } =
    [
        Option(
            Deadline,
            "float",
            MaxDeadline,
            "Seconds after which a command of this module fails with ETIMEDOUT; 0 means never",
            "The default comes from the module's manifest. Modules without a manifest, such as Ceph's, have no deadline."),
        Option(
            Memory, "uint", MaxAmount, "Memory in MiB above which this module is killed and restarted; 0 means no limit",
            "The default comes from the module's manifest."),
        Option(
            Processes, "uint", MaxAmount, "Number of processes above which this module is killed and restarted; 0 means no limit",
            "The default comes from the module's manifest."),
        Option(
            Data, "uint", MaxAmount, "MiB to which this module's data directory may grow before it is killed; 0 means no limit",
            "The default comes from the module's manifest."),
    ];

    public static OptionTable Table { get; } = new("", Declarations);

    /// <summary>A module with a sandbox cannot escape the operator's limit by declaring an option of that name.</summary>
    public static bool AreReserved(Plugin plugin) => plugin.Manifest?.Sandbox is not null;

    /// <summary>The module's own options and these; one that the module declares itself is the module's.</summary>
    public static ImmutableArray<OptionDeclaration> Join(ImmutableArray<OptionDeclaration> own) =>
        [.. own, .. Declarations.Where(option => !IsDeclared(own, option.Name))];

    /// <param name="own">The options that the module declares.</param>
    /// <param name="stored">All options of modules, as the cluster has them.</param>
    /// <param name="previous">The limits that stay in force while a value is invalid. No run starts with such a value.</param>
    public static PluginLimits Apply(
        PluginLimits limits, string module, ImmutableArray<OptionDeclaration> own, IReadOnlyDictionary<string, string> stored,
        PluginLimits previous)
    {
        T Read<T>(string name, Func<PluginLimits, T> field, Func<double, T> convert)
        {
            if (!stored.TryGetValue(StoreKey.Of(module, name), out var text) || IsDeclared(own, name))
            {
                return field(limits);
            }

            var value = Table.Parse(name, text, out _);
            return value is null ? field(previous) : convert(double.Parse(value.Text, CultureInfo.InvariantCulture));
        }

        static int Amount(double number) => number == 0 ? PluginLimits.Unlimited : (int)number;
        static TimeSpan Time(double seconds) => seconds == 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(seconds);
        return limits with
        {
            CommandDeadline = Read(Deadline, static it => it.CommandDeadline, Time),
            MemoryMib = Read(Memory, static it => it.MemoryMib, Amount),
            Processes = Read(Processes, static it => it.Processes, Amount),
            DataMib = Read(Data, static it => it.DataMib, Amount),
        };
    }

    public static bool IsDeclared(ImmutableArray<OptionDeclaration> own, string name) => own.Any(option => option.Name == name);

    private static OptionDeclaration Option(string name, string type, int largest, string description, string more) => new(
        name, type, null, description, more, JsonValue.Create(0), JsonValue.Create(largest), [], [], [], Runtime: true);
}
