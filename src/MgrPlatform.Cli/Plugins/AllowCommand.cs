using System.CommandLine;
using MgrPlatform.Cli.Dev;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Cli.Plugins;

/// <summary><c>mgrp module allow</c>: adds the capabilities that a module was denied to its manifest, and shows the change.</summary>
internal static class AllowCommand
{
    /// <summary>A denial usually ends its handler, so each run finds only the handler's next missing capability.</summary>
    private const int MaxRuns = 20;

    public static Command Create() => CheckCommand.Create(
        new Command("allow", "Run a plugin as 'check' does, and add the capabilities that it is denied to its manifest"),
        acceptsPackage: false,
        RunAsync);

    /// <summary>At the prompt of <c>module dev</c>, it adds what the module has been denied in this session.</summary>
    /// <returns>The exit code, or null if the words are another command.</returns>
    public static int? RunAtPrompt(string[] words, Plugin plugin, ModuleHost? host, DevTerminal terminal)
    {
        if (words is not ["module", "allow", .. var arguments])
        {
            return null;
        }

        if (arguments.Length > 0)
        {
            throw new CommandLineException($"at this prompt, 'module allow' takes no arguments, and applies to {plugin.Name}");
        }

        var denied = host?.ListDenied(plugin.Name) ?? throw new CommandLineException("no manager is active", ExitCode.Failure);
        var (isChanged, refusals) = Add(plugin, denied, terminal.Print);
        if (refusals.Count > 0)
        {
            throw new CommandLineException(string.Join('\n', refusals), ExitCode.Failure);
        }

        if (!isChanged)
        {
            terminal.Print($"No denied capability is missing from {PluginManifest.FileName}.");
        }

        return ExitCode.Success;
    }

    private static async Task<int> RunAsync(Func<TextWriter, Task<CheckOutcome>> check, TextWriter output)
    {
        for (var run = 1; run <= MaxRuns; run++)
        {
            var outcome = await check(TextWriter.Null);
            var (isChanged, refusals) = Add(outcome.Plugin, outcome.Denied, output.WriteLine);
            if (isChanged)
            {
                continue;
            }

            var code = (outcome with { Problems = [.. outcome.Problems, .. refusals] }).Report();
            if (code == ExitCode.Success)
            {
                output.WriteLine($"{outcome.Plugin.Name} is denied nothing in the handlers that 'mgrp module check' runs.");
                output.WriteLine("For the others, run them in 'mgrp module dev', and type 'module allow' there.");
            }

            return code;
        }

        throw new CommandLineException(
            $"each of {MaxRuns} runs was denied something new; look in the manifest for names that vary, such as keys of the store",
            ExitCode.Failure);
    }

    /// <returns>Whether the file has changed, and why some entries were left out.</returns>
    private static (bool IsChanged, List<string> Refusals) Add(Plugin plugin, CapabilityEntry[] denied, Action<string> print)
    {
        if (denied.Length == 0)
        {
            return (false, []);
        }

        var file = Path.Combine(plugin.Folder, PluginManifest.FileName);
        try
        {
            if (ManifestReader.ReadFile(file).Problems is [var problem, ..])
            {
                return (false, [$"correct {PluginManifest.FileName} first: {problem}"]);
            }

            var before = File.ReadAllBytes(file);
            var (after, refusals) = ManifestEditor.Allow(before, denied);
            if (before.AsSpan().SequenceEqual(after))
            {
                return (false, refusals);
            }

            using var output = new OutputFile(file);
            output.Write(after);
            print($"Changed {file}:");
            foreach (var line in ManifestEditor.Compare(before, after))
            {
                print(ControlCharacters.Replace(line));
            }

            return (true, refusals);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CommandLineException($"cannot change {file}: {error.Message}", ExitCode.Failure);
        }
    }
}
