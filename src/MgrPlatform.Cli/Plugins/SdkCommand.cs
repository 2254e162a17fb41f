using System.CommandLine;
using MgrPlatform.Cli.Scaffold;

namespace MgrPlatform.Cli.Plugins;

/// <summary>
/// <c>mgrp module sdk</c>: copies the SDK into a plugin's <c>.sdk</c> directory, which <c>module new</c> creates and git ignores.
/// </summary>
internal static class SdkCommand
{
    public static Command Create()
    {
        var path = new Argument<string>("path") { Description = "The plugin's directory" };
        var command = new Command("sdk", "Copy this version's SDK into a plugin's .sdk directory, for editors and tests") { path };
        command.SetAction(parsed =>
        {
            var plugin = SinglePlugin.Read(parsed.GetRequiredValue(path));
            var language = plugin.Language.ToString().ToLowerInvariant();
            if (plugin.Problem is not null || !PluginScaffold.Languages.Contains(language))
            {
                throw new CommandLineException(plugin.Problem ?? "a plugin with a 'command' has no SDK", ExitCode.Failure);
            }

            try
            {
                PluginScaffold.CopySdk(plugin.Folder, language, SdkDirectory.Of(language));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw new CommandLineException(error.Message, ExitCode.Failure);
            }

            parsed.InvocationConfiguration.Output.WriteLine($"{plugin.Folder}/.sdk has the {language} SDK {Product.Version}.");
        });
        return command;
    }
}
