using System.Globalization;
using System.Reflection;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>Parses the types that a minimal API takes from a URL, and that a command cannot have.</summary>
internal static class TextParsers
{
    private static CultureInfo Invariant => CultureInfo.InvariantCulture;

    /// <returns>A function that returns null for an invalid text; null if the type cannot be parsed.</returns>
    public static Func<string, object?>? Find(Type type) => type switch
    {
        _ when type == typeof(Uri) => static text => Uri.TryCreate(text, UriKind.RelativeOrAbsolute, out var uri) ? uri : null,

        // The default style would read "1,5" as 15.
        _ when type == typeof(decimal) =>
            static text => decimal.TryParse(text, NumberStyles.Float, Invariant, out var number) ? number : null,
        _ when type == typeof(DateTime) =>
            static text => DateTime.TryParse(text, Invariant, DateTimeStyles.AdjustToUniversal, out var time) ? time : null,
        _ when type == typeof(DateTimeOffset) =>
            static text => DateTimeOffset.TryParse(text, Invariant, DateTimeStyles.AssumeUniversal, out var time) ? time : null,
        _ when FindTryParse(type, typeof(IFormatProvider)) is { } method => text => Call(method, [text, Invariant, null]),
        _ when FindTryParse(type) is { } method => text => Call(method, [text, null]),
        _ => null,
    };

    private static MethodInfo? FindTryParse(Type type, params Type[] options)
    {
        Type[] expected = [typeof(string), .. options, type.MakeByRefType()];

        // An explicit implementation of IParsable is private, and its name begins with the interface.
        return type.GetMethods(MethodCall.AllMethods & ~BindingFlags.Instance)
            .Where(static one => one.IsPublic ? one.Name == "TryParse" : one.Name.EndsWith(".TryParse", StringComparison.Ordinal))
            .FirstOrDefault(method => method.GetParameters().Select(static parameter => parameter.ParameterType).SequenceEqual(expected));
    }

    private static object? Call(MethodInfo tryParse, object?[] arguments) =>
        tryParse.Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null) is true ? arguments[^1] : null;
}
