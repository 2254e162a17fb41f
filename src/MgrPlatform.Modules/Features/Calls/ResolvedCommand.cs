using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>A command that a module sends, after its arguments were bound and validated.</summary>
/// <param name="Parameters">Those of the runner's call.</param>
/// <param name="Misfit">Why the arguments are invalid, or null.</param>
/// <param name="Entry">Set for a command of this host.</param>
/// <param name="Owner">The module that handles the command, if any.</param>
internal sealed record ResolvedCommand(
    ModuleAgent Sender, JsonElement Parameters, CommandTarget Target, CommandRequest Request, string? Misfit, CommandEntry? Entry,
    ModuleAgent? Owner)
{
    /// <summary>Null for a command that is not classified.</summary>
    public bool? IsChange { get; } = ChangeRules.IsChange(Target, Request, Owner?.Plugin, Entry?.Declaration);

    public ActionText Describe() => ActionText.Of(
        Target, Request, (name, value) => Entry?.Declaration.SecretNames.Contains(name) == true || Sender.Secrets.IsIn(value));
}
