namespace MgrPlatform.Modules.Processes;

/// <summary>A file that a runner's process reads when it starts.</summary>
/// <param name="Variable">The environment variable that gets its path.</param>
internal sealed record LaunchFile(string Variable, string Name, string Text)
{
    /// <returns>The variable and its value.</returns>
    public KeyValuePair<string, string> WriteTo(string directory)
    {
        var path = Path.Combine(directory, Name);
        File.WriteAllText(path, Text);
        return new(Variable, path);
    }
}
