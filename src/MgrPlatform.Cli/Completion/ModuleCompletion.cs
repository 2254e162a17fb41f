using MgrPlatform.CephTool.Clusters;
using MgrPlatform.Cli.Sidecar;
using Microsoft.Extensions.Logging.Abstractions;

namespace MgrPlatform.Cli.Completion;

/// <summary>Shell completion for <c>mgrp run</c> and its short form. It needs no cluster.</summary>
internal static class ModuleCompletion
{
    private static readonly TimeSpan LoadTimeout = TimeSpan.FromSeconds(15);

    /// <param name="words">The arguments after <c>mgrp</c>. The last one is under the cursor and may be empty.</param>
    public static async Task<IEnumerable<string>> CandidatesAsync(string[] words, CancellationToken cancellationToken)
    {
        if (words[^2] is "-f" or "--format")
        {
            return await CephCompletion.CandidatesAsync(words, cancellationToken);
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(LoadTimeout);
        try
        {
            var line = new RunArguments(words[..^1]);
            var commands = await RunCommand.InScratchAsync(scratch =>
                new ModuleFinder(line, scratch, WaitIndicator.Hidden, NullLoggerFactory.Instance).ListAsync(timeout.Token));
            var candidates = CephCompletion.Candidates(commands, line.Resolve(commands).Words.Add(words[^1]));
            var options = words[^1].StartsWith('-') ? RunCommand.Create().Options : [];
            return candidates.Concat(options.Select(static option => option.Name));
        }
        catch (Exception error) when (error is CommandLineException or OperationCanceledException)
        {
            return []; // For example, the value of --from is missing. The shell then completes file names.
        }
    }
}
