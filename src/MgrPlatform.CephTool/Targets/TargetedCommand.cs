using System.Collections.Immutable;
using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.CephTool.Targets;

/// <summary>Determines a command's target from its arguments, as Ceph's CLI does before it fetches command descriptions.</summary>
/// <param name="Target">
/// The type <c>mon</c>, <c>mgr</c>, <c>osd</c>, <c>mds</c> or <c>pg</c>, and an ID. An empty ID means any monitor, or the active
/// manager. The ID <c>*</c> means all daemons of the type.
/// </param>
/// <param name="Words">The command, without a leading <c>tell NAME</c>.</param>
/// <param name="IsTell">Whether the command was given with <c>tell</c>.</param>
internal sealed record TargetedCommand(CommandTarget Target, ImmutableArray<string> Words, bool IsTell)
{
    /// <summary>The target of commands that the monitors describe but the manager handles.</summary>
    public static readonly CommandTarget Manager = new("mon-mgr", "");

    private static readonly string[] Types = ["osd", "mon", "client", "mds", "mgr"];

    /// <exception cref="CommandLineException">The argument after <c>tell</c> is neither a daemon name nor a PG ID.</exception>
    public static TargetedCommand Find(ImmutableArray<string> words)
    {
        if (words is ["tell", var name, ..])
        {
            return new TargetedCommand(
                PgId.TryParse(name, out _) ? new CommandTarget("pg", name) : ReadName(name), words[2..], IsTell: true);
        }

        return words is ["pg", var id, ..] && PgId.TryParse(id, out _)
            ? new TargetedCommand(new CommandTarget("pg", id), words, IsTell: false)
            : new TargetedCommand(new CommandTarget("mon", ""), words, IsTell: false);
    }

    /// <summary>Parses a daemon name such as <c>osd.3</c>, <c>mon.*</c> or <c>mgr</c>.</summary>
    public static CommandTarget ReadName(string name)
    {
        if (name is "mgr" or "mon")
        {
            return new CommandTarget(name, "");
        }

        var dot = name.IndexOf('.', StringComparison.Ordinal);
        if (dot < 0)
        {
            throw Wrong($"CephName: no . in {name}");
        }

        var (type, id) = (name[..dot], name[(dot + 1)..]);
        if (!Types.Contains(type))
        {
            throw Wrong($"unknown type {type}");
        }

        return type != "osd" || id == "*" || int.TryParse(id, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _)
            ? new CommandTarget(type, id)
            : throw Wrong($"osd id {id} not integer");
    }

    private static CommandLineException Wrong(string reason) =>
        new($"ceph: error handling command target: {reason}; name a daemon such as mon.a, osd.3, mds.m or mgr", ExitCode.Failure);
}
