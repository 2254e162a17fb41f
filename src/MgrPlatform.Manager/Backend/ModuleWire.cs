using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Backend;

/// <summary>Modules, their options and commands as beacons have them.</summary>
internal static partial class ModuleWire
{
    /// <summary>Each change of a module reports all of them, and the options of the others are the same arrays as before.</summary>
    private static readonly ConditionalWeakTable<OptionDeclaration[], ImmutableSortedDictionary<string, MgrModuleOption>> Converted = [];

    public static IReadOnlyList<MgrModule> Modules(ImmutableArray<ModuleReport> reports) =>
        [.. reports.OrderBy(static report => report.Name, StringComparer.Ordinal).Select(static report => new MgrModule(
            report.Name,
            report.CanRun,
            report.Reason,
            Converted.GetValue(ImmutableCollectionsMarshal.AsArray(report.Options)!, _ => Options(report))))];

    public static IReadOnlyList<MonCommand> Commands(CommandTable table, MonMap monitors) =>
    [
        .. table.Entries
            .Where(static entry => entry.Prefix != CommandDescriptions.Prefix) // Each daemon handles this one itself.
            .Select(entry => entry.Declaration.ToManagerCommand() with { Signature = Signature(entry, monitors) }),
    ];

    public static IReadOnlyList<KeyValuePair<string, EntityAddressVector>> Clients(ImmutableArray<ModuleClient> clients)
    {
        List<KeyValuePair<string, EntityAddressVector>> known = [];
        foreach (var client in clients)
        {
            // The module host has looked at them.
            if (EntityAddressParser.TryParse(client.Addresses, EntityAddressType.Msgr2, out EntityAddressVector? addresses))
            {
                known.Add(new(client.Name, addresses));
            }
        }

        return known;
    }

    /// <summary>One argument that Ceph's CLI cannot parse makes it fail at every command.</summary>
    private static string Signature(CommandEntry entry, MonMap monitors)
    {
        if (!monitors.DescribesNamedArguments)
        {
            // These monitors would pass the field on to the CLI of 16.2, which does not know it. 'mgrp ceph' asks the manager instead.
            return Positional().Replace(entry.Declaration.Signature, "");
        }

        // The later CLIs assert that a named argument is optional. The manager still refuses a command that lacks it.
        var arguments = entry.Signature.Arguments;
        return arguments.Any(static argument => argument is { IsPositional: false, IsRequired: true })
            ? $"{entry.Prefix} {string.Join(' ', arguments.Select(static it => it.IsPositional ? it : it with { IsRequired = false }))}"
            : entry.Declaration.Signature;
    }

    /// <summary>Matches the field, and the marker that applies it to all later arguments.</summary>
    [GeneratedRegex(",positional=[^ ,]*| --(?= )")]
    private static partial Regex Positional();

    private static ImmutableSortedDictionary<string, MgrModuleOption> Options(ModuleReport report) => HostOptions.ListedFor(report)
        .Select(option => report.HasStrictOptions ? WithBothLimits(option) : option)
        .DistinctBy(static option => option.Name)
        .ToImmutableSortedDictionary(static option => option.Name, Option, StringComparer.Ordinal);

    /// <summary>Ceph's monitors ignore a range that has only one limit.</summary>
    private static OptionDeclaration WithBothLimits(OptionDeclaration option)
    {
        var (lowest, highest) = option.Type switch
        {
            "int" => ("-9223372036854775807", "9223372036854775807"),
            "uint" or "size" => ("0", "9223372036854775807"),
            "float" => ("-1e308", "1e308"),
            "secs" => ("0", "4294967295"),
            "millisecs" => ("0", "4294967295000"),
            _ => default((string?, string?)),
        };
        return option is { Min: null, Max: null } ? option : option with { Min = option.Min ?? lowest, Max = option.Max ?? highest };
    }

    private static MgrModuleOption Option(OptionDeclaration option) => new()
    {
        Name = option.Name,
        Type = Type(option.Type),
        Level = MgrOptionLevel.Advanced,
        Flags = option.Runtime ? 1u : 0,
        DefaultValue = Text(option.Default),
        Min = Text(option.Min),
        Max = Text(option.Max),
        EnumAllowed = [.. option.EnumAllowed.Order(StringComparer.Ordinal)],
        Description = option.Description,
        LongDescription = option.LongDescription,
        Tags = [.. option.Tags.Order(StringComparer.Ordinal)],
        SeeAlso = [.. option.SeeAlso.Order(StringComparer.Ordinal)],
    };

    // Ceph's manager sends what Python prints.
    private static string Text(JsonNode? value) => value?.ToString() switch
    {
        null => "",
        "true" => "True",
        "false" => "False",
        var text => text,
    };

    private static MgrOptionType Type(string type) => type switch
    {
        "uint" => MgrOptionType.UnsignedInteger,
        "int" => MgrOptionType.Integer,
        "float" => MgrOptionType.Real,
        "bool" => MgrOptionType.Boolean,
        "addr" => MgrOptionType.Address,
        "addrvec" => MgrOptionType.Addresses,
        "uuid" => MgrOptionType.Uuid,
        "size" => MgrOptionType.Size,
        "secs" => MgrOptionType.Seconds,
        "millisecs" => MgrOptionType.Milliseconds,
        _ => MgrOptionType.Text,
    };
}
