using System.Buffers;
using System.Text;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Commands;

/// <summary>The reply to a built-in command, and the effects to carry out.</summary>
/// <param name="Result">Null if an effect produces the result.</param>
public sealed record BuiltInReply(CommandResult? Result, IReadOnlyList<BuiltInEffect> Effects)
{
    public static BuiltInReply Of(CommandResult result) => new(result, []);

    public static BuiltInReply Text(string output, string status = "") => Of(CommandResult.Success(output, status));

    public static BuiltInReply Text(Action<IBufferWriter<byte>> write, string status = "") => Coded(0, ReplyOutput.Collect(write), status);

    /// <summary>A refusal with an errno value.</summary>
    public static BuiltInReply Refuse(int errno, string status) => Of(CommandResult.Failure(errno, status));

    public static BuiltInReply Coded(int code, ReadOnlyMemory<byte> output, string status) => Of(new CommandResult(code, output, status));

    public static BuiltInReply Coded(int code, string output, string status) => Coded(code, Encoding.UTF8.GetBytes(output), status);

    public static BuiltInReply FromMonitors(string command, ReadOnlyMemory<byte> output = default) =>
        new(null, [new BuiltInEffect.AskMonitors(command, output)]);
}
