using System.CommandLine;
using MgrPlatform.Cli.Scaffold;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Plugins;

/// <summary><c>mgrp module new</c>: creates a working plugin as a starting point.</summary>
internal static class NewCommand
{
    public static Command Create()
    {
        var name = new Argument<string>("name") { Description = "Module and directory name: lowercase letters, digits and _" };
        var language = new Option<string>("--lang", "-l")
        {
            Description = "python, javascript, typescript, or dotnet (also csharp)", Required = true, HelpName = "language"
        };
        language.AcceptOnlyFromAmong([.. PluginScaffold.Languages]);
        var directory = new Option<string>("--dir")
        {
            Description = "Parent directory of the new plugin", HelpName = "dir", DefaultValueFactory = static _ => "."
        };
        var command = new Command("new", "Create a plugin with a manifest, code, a test and a README") { name, language, directory };
        command.SetAction(parsed =>
            Run(
                parsed.GetRequiredValue(name), parsed.GetRequiredValue(language), parsed.GetRequiredValue(directory),
                parsed.InvocationConfiguration.Output));
        return command;
    }

    private static int Run(string name, string language, string directory, TextWriter output)
    {
        if (name.Contains(Path.DirectorySeparatorChar, StringComparison.Ordinal))
        {
            throw new CommandLineException($"'{name}' is a path; give only the module's name, and use --dir for its location");
        }

        var shown = directory == "." ? name : Path.Combine(directory, name);
        var files = PluginScaffold.Write(Path.GetFullPath(shown), language, SdkDirectory.Of(PluginScaffold.RuntimeOf(language)));
        output.WriteLine($"Created {shown} ({string.Join(", ", files)}).");
        output.WriteLine();
        output.WriteLine($"  mgrp module dev {ShellWords.Quote(shown)}      run it, and reload it whenever you save a change");
        output.WriteLine($"  mgrp module check {ShellWords.Quote(shown)}    check the manifest and the code");
        output.WriteLine($"  less {ShellWords.Quote(shown)}/README.md       read about its files and tests");
        return ExitCode.Success;
    }
}
