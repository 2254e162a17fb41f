using System.Text;

namespace MgrPlatform.Commands;

/// <summary>The result of a command: a code, the output and the status message.</summary>
/// <param name="Code">0 or a negative errno value.</param>
/// <param name="Output">What the tool prints to stdout (Ceph's <c>outbl</c>).</param>
/// <param name="Status">What the tool prints to stderr (Ceph's <c>outs</c>).</param>
public sealed record CommandResult(int Code, ReadOnlyMemory<byte> Output, string Status)
{
    public static readonly CommandResult Done = new(0, default, "");

    public bool IsSuccess => Code >= 0;

    /// <summary><see cref="Output"/> read as UTF-8.</summary>
    public string OutputText => Encoding.UTF8.GetString(Output.Span);

    public static CommandResult Success(string output, string status = "") => new(0, Encoding.UTF8.GetBytes(output), status);

    /// <summary>Creates a successful result with a status message and no output.</summary>
    public static CommandResult FromStatus(string status) => new(0, default, status);

    /// <param name="errno">One of <see cref="Errno"/>, positive or negative.</param>
    /// <param name="status">The error message, which should say what to do.</param>
    public static CommandResult Failure(int errno, string status) => new(-Math.Abs(errno), ReadOnlyMemory<byte>.Empty, status);
}
