using System.Collections.Immutable;

namespace MgrPlatform.Commands;

/// <summary>The table after a change, and the commands that were refused.</summary>
public sealed record CommandTableChange(CommandTable Table, ImmutableArray<CommandRefusal> Refusals);
