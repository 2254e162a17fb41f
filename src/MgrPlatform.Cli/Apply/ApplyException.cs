namespace MgrPlatform.Cli.Apply;

/// <summary>A mistake in the file, or a step that failed.</summary>
/// <param name="line">The line of the file that it concerns; 0 for none.</param>
internal sealed class ApplyException(long line, string message) : Exception(message)
{
    public long Line { get; } = line;
}
