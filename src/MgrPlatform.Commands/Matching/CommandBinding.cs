using System.Text.Json.Nodes;

namespace MgrPlatform.Commands;

/// <summary>The result of matching arguments or a command map against a command: the typed command map, or an error.</summary>
/// <param name="Entry">The intended command, even if its arguments are invalid; null if no command matches.</param>
/// <param name="Command">The map to send, complete and typed; null when there is an error.</param>
/// <param name="Error">The error message, which the caller returns with EINVAL; empty on success.</param>
public sealed record CommandBinding(CommandEntry? Entry, JsonObject? Command, string Error)
{
    public bool IsBound => Command is not null;

    /// <summary>Whether an optional argument has taken a word without its name.</summary>
    public bool HasOptionalByPosition { get; init; }

    /// <summary>The error as a command result.</summary>
    public CommandResult Failure => CommandResult.Failure(Errno.Invalid, Error);

    /// <summary>The declared arguments as text, for caps that constrain them. Valid only if <see cref="IsBound"/> is true.</summary>
    public IReadOnlyDictionary<string, string> Arguments =>
        Command!.Where(static argument => argument.Key != "prefix" && argument.Value is not null)
            .IntersectBy(Entry!.Declaration.DeclaredArguments().Select(static declared => declared.Name), static argument => argument.Key)
            .ToDictionary(static argument => argument.Key, static argument => argument.Value!.ToString(), StringComparer.Ordinal);

    internal static CommandBinding Refuse(CommandEntry? entry, string error) => new(entry, null, error);
}
