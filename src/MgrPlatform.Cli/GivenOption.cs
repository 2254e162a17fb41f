using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Cli;

/// <summary>One <c>--option NAME=VALUE</c>. It is not a record, whose ToString would show a secret value.</summary>
internal sealed class GivenOption(string name, string text)
{
    public string Name => name;

    /// <exception cref="CommandLineException">The argument has no name. It is not repeated, because it may be a secret.</exception>
    public static GivenOption Parse(string argument) => argument.Split('=', 2) is [{ Length: > 0 } before, var after]
        ? new GivenOption(before, after)
        : throw new CommandLineException("--option needs the form NAME=VALUE, such as '--option log_level=debug'");

    public static Option<string[]> CreateFlag() => new("--option")
    {
        Description = "Set an option of the module before it starts; can be repeated", HelpName = "name=value",
    };

    /// <summary>Loads the module to learn its options, if any are given, and stores their values.</summary>
    /// <exception cref="CommandLineException">The module does not load, it has no such option, or a value is invalid.</exception>
    public static async Task ApplyAllAsync(GivenOption[] options, ModuleHost host, string module, CancellationToken cancellationToken)
    {
        if (options.Length == 0)
        {
            return;
        }

        var loaded = await host.DescribeAsync(module, cancellationToken);
        if (!MayFix(loaded))
        {
            LoadReport.Require(module, loaded);
        }

        foreach (var option in options)
        {
            await option.ApplyAsync(host, module, loaded.Declarations, cancellationToken);
        }
    }

    /// <summary>A module may report that it cannot run only because one of its options is not set yet.</summary>
    public static bool MayFix(LoadResult loaded) => loaded.Declarations is { CanRun: false, Options.IsEmpty: false };

    /// <exception cref="CommandLineException">The module has no such option, or the value is invalid.</exception>
    public async Task ApplyAsync(ModuleHost host, string module, ModuleDeclarations declarations, CancellationToken cancellationToken)
    {
        var value = Validate(module, declarations);
        try
        {
            if (OptionsOf(module, declarations).Find(name)!.IsSecret)
            {
                await SetSecretAsync(host, module, value, cancellationToken);
            }
            else
            {
                await host.SetOptionAsync(module, name, value, cancellationToken);
            }
        }
        catch (CommandException error)
        {
            throw new CommandLineException($"cannot set the option '{name}' of module {module}: {error.Message}", Errno.Invalid);
        }
    }

    /// <returns>The normalized value.</returns>
    /// <exception cref="CommandLineException">The module has no such option, or the value is invalid.</exception>
    public string Validate(string module, ModuleDeclarations declarations)
    {
        var table = OptionsOf(module, declarations);
        if (table.Parse(name, text, out var error) is { } value)
        {
            return value.Text;
        }

        var names = string.Join(", ", table.Declarations.Select(static option => option.Name));
        throw new CommandLineException(table.Find(name) is null ? $"{error}\nIts options are: {names}" : error, Errno.Invalid);
    }

    private static OptionTable OptionsOf(string module, ModuleDeclarations declarations) =>
        new(module, HostOptions.AddTo(declarations.Options));

    private async Task SetSecretAsync(ModuleHost host, string module, string value, CancellationToken cancellationToken)
    {
        var command = new JsonObject { ["prefix"] = "module secret set", ["module"] = module, ["option"] = name };
        var request = new CommandRequest(command, Encoding.UTF8.GetBytes(value), CommandCaller.Local);
        if (await host.ExecuteAsync(request, cancellationToken) is { IsSuccess: false } refused)
        {
            throw new CommandException(-refused.Code, refused.Status);
        }
    }
}
