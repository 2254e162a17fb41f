using System.Runtime.CompilerServices;

internal static class Expect
{
    public static readonly Guid HomeId = Guid.Parse("6f1c1f0e-3b0a-4c58-9d55-0a4f5f6f7a01");

    /// <summary>Callers name the type, so that the build fails if a client has no type for the value.</summary>
    public static void Equal<T>(T expected, T actual, [CallerArgumentExpression(nameof(actual))] string name = "")
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual))
        {
            throw new InvalidOperationException($"{name} is '{actual}' instead of '{expected}'");
        }
    }

    public static async Task<T> ThrowsAsync<T>(Task call)
        where T : Exception
    {
        try
        {
            await call;
        }
        catch (T error)
        {
            return error;
        }

        throw new InvalidOperationException($"the call did not throw {typeof(T).Name}");
    }

    public static byte[] BytesOf(Stream body)
    {
        using var copy = new MemoryStream();
        body.CopyTo(copy);
        return copy.ToArray();
    }
}
