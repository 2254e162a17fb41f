namespace MgrPlatform.Commands;

/// <summary>A declared command that a <see cref="CommandTable"/> rejected, with the reason.</summary>
/// <param name="Command">The command's prefix, or the whole declaration if it cannot be parsed.</param>
/// <param name="Reason">An error message for the operator and the module's author.</param>
public sealed record CommandRefusal(string Owner, string Command, string Reason);
