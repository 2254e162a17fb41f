using System.Collections.Immutable;
using MgrPlatform.CephTool.Targets;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Commands;
using MgrPlatform.Configuration.CommandLines;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>
/// Shell completion for <c>mgrp ceph</c>, based on the cluster's command descriptions. It offers no commands if no cluster is
/// reachable.
/// </summary>
public static class CephCompletion
{
    /// <summary>
    /// The hidden subcommand that the completion scripts call, as in <c>mgrp __complete -- ceph fs st</c>. The last argument is
    /// the one under the cursor.
    /// </summary>
    public const string Hidden = "__complete";

    private static readonly TimeSpan CompletionTimeout = TimeSpan.FromSeconds(1);

    private static readonly string[] Files =
    [
        "-i", "-o", "-c", "-k", "--in-file", "--out-file", "--conf", "--keyring", "--keyfile", "--dir", "--admin-socket", "--admin-daemon",
    ];

    private static readonly string[] Formats = ["json", "json-pretty", "plain", "scriban=", "yaml"];

    /// <param name="words">The arguments after <see cref="Hidden"/>.</param>
    /// <returns>The arguments after <c>mgrp ceph</c>; null if there are none, or if another subcommand is being completed.</returns>
    public static string[]? Typed(string[] words) =>
        words is ["--", "ceph", .. { Length: > 0 } marked] ? marked : words is ["ceph", .. { Length: > 0 } rest] ? rest : null;

    /// <summary>Prints the candidates, one per line.</summary>
    public static async Task<int> WriteAsync(string[] words, TextWriter output, CancellationToken cancellationToken)
    {
        foreach (var candidate in await CandidatesAsync(words, cancellationToken))
        {
            output.WriteLine(candidate);
        }

        return ExitCode.Success;
    }

    /// <param name="words">The arguments after <c>mgrp ceph</c>. The last one is under the cursor and may be empty.</param>
    public static async Task<IEnumerable<string>> CandidatesAsync(string[] words, CancellationToken cancellationToken)
    {
        var current = words[^1];
        if (words.Length > 1 && words[^2] is "-f" or "--format")
        {
            return Formats.Where(format => format.StartsWith(current, StringComparison.Ordinal));
        }

        if (words.Length > 1 && Files.Contains(words[^2]))
        {
            return []; // The shell then completes file names.
        }

        try
        {
            var variable = Environment.GetEnvironmentVariable(CephCommandLine.Variable);
            var arguments = CephArguments.Parse([.. words[..^1], "--", current], variable);
            if (arguments.Words.Length == 1 && current.StartsWith('-'))
            {
                var flags = CephArguments.FlagNames.Order(StringComparer.Ordinal);
                return flags.Where(flag => flag.StartsWith(current, StringComparison.Ordinal));
            }

            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            timeout.CancelAfter(CompletionTimeout);
            return Candidates(await DescribeAsync(arguments, timeout.Token), arguments.Words);
        }
        catch (Exception error) when (error is CommandLineException or OperationCanceledException)
        {
            return [];
        }
    }

    private static async Task<CommandTable> DescribeAsync(CephArguments arguments, CancellationToken cancellationToken)
    {
        var choice = ClusterChoice.Make(arguments with { Words = [] }, TextWriter.Null); // Completing asks for no verdict.
        if (choice.Connection is not { } connection)
        {
            return await ClusterConnection.Open(arguments, choice.Directory).DescribeAsync(cancellationToken);
        }

        await using var cluster = await ConnectedCluster.ConnectAsync(connection, CompletionTimeout, TextWriter.Null, cancellationToken);
        return await TargetDescriptions.GetTableAsync(cluster, new CommandTarget("mon", ""), cancellationToken);
    }

    public static IEnumerable<string> Candidates(CommandTable commands, ImmutableArray<string> words) => commands.Entries
        .Where(static entry => entry.IsShown)
        .SelectMany(entry => Candidates(entry.Signature, words))
        .Where(candidate => candidate.StartsWith(words[^1], StringComparison.Ordinal))
        .Distinct(StringComparer.Ordinal)
        .Order(StringComparer.Ordinal);

    private static IEnumerable<string> Candidates(CommandSignature signature, ImmutableArray<string> words)
    {
        var before = words.Length - 1;
        var literals = Math.Min(before, signature.Words.Length);
        if (!signature.Words.Take(literals).SequenceEqual(words.Take(literals)))
        {
            return [];
        }

        if (before < signature.Words.Length)
        {
            return [signature.Words[before]];
        }

        if (words[^1].StartsWith('-'))
        {
            // Both spellings are accepted, and the help shows dashes.
            var separator = words[^1].Contains('_', StringComparison.Ordinal) ? '_' : '-';
            return signature.Arguments.Select(argument => $"--{argument.Name.Replace('_', separator)}");
        }

        // Complete a value: that of the preceding --name option, or that of the next positional argument.
        var argument = words[before - 1].StartsWith("--", StringComparison.Ordinal)
            ? signature.Arguments.FirstOrDefault(argument => argument.Name.Replace('-', '_') == words[before - 1][2..].Replace('-', '_'))
            : signature.Arguments.Where(static argument => argument.IsPositional).ElementAtOrDefault(before - signature.Words.Length);
        return argument?.Choices ?? [];
    }
}
