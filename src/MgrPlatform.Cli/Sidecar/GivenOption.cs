using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Options;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>One <c>--option NAME=VALUE</c> of <c>mgrp run</c>. It is not a record, whose ToString would show a secret value.</summary>
internal sealed class GivenOption(string name, string text)
{
    /// <exception cref="CommandLineException">The argument has no name. It is not repeated, because it may be a secret.</exception>
    public static GivenOption Parse(string argument) => argument.Split('=', 2) is [{ Length: > 0 } before, var after]
        ? new GivenOption(before, after)
        : throw new CommandLineException("--option needs the form NAME=VALUE, such as '--option log_level=debug'");

    /// <summary>Stores the value in the sidecar's temporary store, with the command that an operator would use.</summary>
    /// <exception cref="CommandLineException">The module has no such option, or the value is invalid.</exception>
    public async Task ApplyAsync(SidecarHost sidecar, ModuleCandidate module, CancellationToken cancellationToken)
    {
        var value = Validate(module);
        var request = OptionsOf(module).Find(name)!.IsSecret ? SetSecret(module.Name, value) : SetOption(module.Name, value);
        var result = await sidecar.ExecuteAsync(request, cancellationToken);
        if (!result.IsSuccess)
        {
            throw new CommandLineException($"cannot set the option '{name}' of module {module.Name}: {result.Status}", Errno.Invalid);
        }
    }

    /// <returns>The normalized value.</returns>
    /// <exception cref="CommandLineException">The module has no such option, or the value is invalid.</exception>
    public string Validate(ModuleCandidate module)
    {
        var table = OptionsOf(module);
        if (table.Parse(name, text, out var error) is { } value)
        {
            return value.Text;
        }

        var names = string.Join(", ", table.Declarations.Select(static option => option.Name));
        throw new CommandLineException(table.Find(name) is null ? $"{error}\nIts options are: {names}" : error, Errno.Invalid);
    }

    private static OptionTable OptionsOf(ModuleCandidate module) => new(module.Name, HostOptions.AddTo(module.Declarations!.Options));

    private CommandRequest SetSecret(string module, string value)
    {
        var command = new JsonObject { ["prefix"] = "module secret set", ["module"] = module, ["option"] = name };
        return new CommandRequest(command, Encoding.UTF8.GetBytes(value), CommandCaller.Local);
    }

    private CommandRequest SetOption(string module, string value)
    {
        // Without 'force', the store would check the value against the host's last report, which precedes the loading of this module.
        var command = new JsonObject
        {
            ["prefix"] = "config set", ["who"] = "mgr", ["name"] = $"mgr/{module}/{name}", ["value"] = value, ["force"] = true,
        };
        return new CommandRequest(command, default, CommandCaller.Local);
    }
}
