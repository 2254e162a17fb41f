using System.Globalization;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Commands;

/// <summary>
/// Identifies the period in which one manager is active. A manager adds it to the commands that change state, and mgrp monitors
/// refuse those once the term has ended.
/// </summary>
/// <param name="Id">The global ID and the time of activation, because a process can become active again with the same global ID.</param>
public readonly record struct ManagerTerm(string Id)
{
    private const string Marker = ",\"mgrp_term\":\"";
    private const string Ending = "\"}";

    public static CommandResult Ended { get; } =
        CommandResult.Failure(Errno.Stale, "this manager is no longer active, so the change was refused");

    public static ManagerTerm Of(MgrMap map) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{map.ActiveGid}.{map.ActiveChange.ToNanoseconds()}"));

    /// <summary>Reverses <see cref="AddTo"/>. The term is null for a command that names none.</summary>
    public static (string Command, ManagerTerm? Term) Split(string command)
    {
        if (!command.EndsWith(Ending, StringComparison.Ordinal))
        {
            return (command, null);
        }

        var before = command.AsSpan()[..^Ending.Length].TrimEnd("0123456789.");
        return before.EndsWith(Marker, StringComparison.Ordinal)
            ? (string.Concat(before[..^Marker.Length], "}"), new ManagerTerm(command[before.Length..^Ending.Length]))
            : (command, null);
    }

    /// <summary>Adds the term as the last member of a command's JSON object.</summary>
    public string AddTo(string command) => string.Concat(command.AsSpan().TrimEnd()[..^1], Marker, Id, Ending);
}
