namespace MgrPlatform.PluginSdk;

/// <summary>A command's result: a return code, stdout and stderr.</summary>
/// <param name="Code">0 or a negative errno value.</param>
/// <param name="Output">The text for stdout.</param>
/// <param name="Status">The text for stderr.</param>
public sealed record CommandReply(int Code, string Output, string Status)
{
    /// <summary>True when <see cref="Code"/> is not an error.</summary>
    public bool IsSuccess => Code >= 0;

    /// <summary>Rows that the manager prints instead of <see cref="Output"/>. A command method can also return the table itself.</summary>
    public ResultTable? Table { get; init; }

    /// <summary>
    /// Findings that the manager renders. If <see cref="Output"/> is not empty, the structured formats print it instead. A command method
    /// can also return the findings themselves.
    /// </summary>
    public ResultFindings? Findings { get; init; }

    /// <summary>A success with a text for stdout.</summary>
    /// <param name="output">The text for stdout.</param>
    /// <param name="status">The text for stderr.</param>
    /// <returns>The reply.</returns>
    public static CommandReply Success(string output = "", string status = "") => new(0, output, status);

    /// <summary>A failure with an error message for the operator.</summary>
    /// <param name="errno">One of <see cref="ErrorCode"/>; the sign does not matter.</param>
    /// <param name="status">The error message.</param>
    /// <returns>The reply.</returns>
    public static CommandReply Failure(int errno, string status) => new(-Math.Abs(errno), "", status);
}
