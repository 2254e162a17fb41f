using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Modules.Data.Settings;

/// <summary>A command that a module sends.</summary>
/// <param name="IsLocal">The module host or one of its modules handles it.</param>
/// <param name="MaskSecrets">Replaces the module's secret options and arguments in a text.</param>
/// <param name="FindDocument">Returns a document of the cluster that the module sees.</param>
public sealed record OutgoingCommand(
    string Module, CommandTarget Target, CommandRequest Request, bool IsLocal, Func<string, string> MaskSecrets,
    Func<string, Document?> FindDocument);
