using System.CommandLine;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.Cli.Sidecar;

namespace MgrPlatform.Cli.Completion;

/// <summary>Prints a shell's completion script, and handles that script's requests.</summary>
internal static class CompletionCommand
{
    public static Command Create()
    {
        var shell = new Argument<string>("shell") { Description = "bash, zsh or fish" };
        shell.AcceptOnlyFromAmong("bash", "zsh", "fish");
        var command = new Command("completion", "Print a shell completion script, which also completes cluster commands")
        {
            shell
        };
        command.SetAction(parsed => parsed.InvocationConfiguration.Output.Write(ReadScript(parsed.GetRequiredValue(shell))));
        return command;
    }

    public static string ReadScript(string shell)
    {
        using var stream = typeof(CompletionCommand).Assembly.GetManifestResourceStream($"completion/{shell}")
            ?? throw new InvalidOperationException($"no completion script for {shell} in the assembly");
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    /// <param name="words">The arguments after <see cref="CephCompletion.Hidden"/>.</param>
    public static async Task<int> CompleteAsync(string[] words, TextWriter output, CancellationToken cancellationToken)
    {
        if (CephCompletion.Typed(words) is { } typed)
        {
            return await CephCompletion.WriteAsync(typed, output, cancellationToken);
        }

        words = words is ["--", .. var rest] ? rest : words;
        var candidates = words.Length > 1 && RunCommand.Handles(words)
            ? await ModuleCompletion.CandidatesAsync(words, cancellationToken)
            : SubcommandCandidates(words);
        var matching = candidates.Where(text => text.StartsWith(words.LastOrDefault(""), StringComparison.Ordinal));
        foreach (var candidate in matching.Distinct().Order(StringComparer.Ordinal))
        {
            output.WriteLine(candidate);
        }

        return ExitCode.Success;
    }

    private static IEnumerable<string> SubcommandCandidates(string[] words)
    {
        // Pass one line and not separate arguments, because the parser needs the trailing space to see that a new argument
        // begins.
        var line = string.Join(' ', words.Select(static word => word.Contains(' ', StringComparison.Ordinal) ? $"\"{word}\"" : word));
        return Subcommands.CreateRoot().Parse(line).GetCompletions(line.Length)
            .Select(static item => item.InsertText ?? item.Label)
            .Where(static text => text[0] is not '/' && text is not "-?")
            .Concat(words.Length > 1 ? [] : RootHelp.ModuleCommands);
    }
}
