namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>The monitors have broken a rule that the simulation checks.</summary>
public sealed class ViolationException(string message) : Exception(message)
{
    public static void Require(bool condition, string violation)
    {
        if (!condition)
        {
            throw new ViolationException(violation);
        }
    }

    /// <summary>Runs a history, and returns its violation or null. An exception from a monitor is a violation too.</summary>
    public static string? Find(Action history) => Record.Exception(history) switch
    {
        ViolationException violation => violation.Message,
        var crash => crash?.ToString(),
    };
}
