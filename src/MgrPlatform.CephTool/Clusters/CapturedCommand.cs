using System.Diagnostics.CodeAnalysis;
using MgrPlatform.CephTool.Replies;
using MgrPlatform.CephTool.Targets;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>Runs <c>ceph</c> command lines on an open connection, and returns their results instead of printing them.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Disposing the cluster would close the client, which the caller owns.")]
public sealed class CapturedCommand(ClusterClient client, ConfigSnapshot options)
{
    private readonly ConnectedCluster _cluster = new(client, options);

    /// <exception cref="CommandLineException">The arguments are not one command for one target.</exception>
    public async Task<CommandResult> RunAsync(string[] args, ReadOnlyMemory<byte> input, CancellationToken cancellationToken)
    {
        var arguments = CephArguments.Parse(args);
        var command = TargetedCommand.Find(arguments.Words);
        if (command.Words.IsEmpty || command.Target.Id == "*" || arguments is not { Help: false, OutputFile: null, InputFile: not "-" })
        {
            throw new CommandLineException("give one command for one target, without --help, -o or '-i -'");
        }

        input = arguments.InputFile is null ? input : await CommandInput.ReadAsync(arguments.InputFile, cancellationToken);
        var format = arguments.ReplyFormat;
        await using var details = new StringWriter();
        var dialogue = new CommandExchange(_cluster, format.Requested, input, details)
        {
            Arguments = arguments,
            PrintAsync = static (_, _) => throw new CommandLineException("the command would never return; omit --follow"),
        };
        var result = await dialogue.RunAsync(command, command.Target, cancellationToken);
        return result.IsSuccess
            ? result with { Output = format.Render(result.Output, out _) }
            : result with { Status = $"{details}Error {ErrnoName.Of(result.Code)}: {result.Status}" };
    }
}
