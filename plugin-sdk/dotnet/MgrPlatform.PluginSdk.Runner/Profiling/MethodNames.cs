using System.Reflection;

namespace MgrPlatform.PluginSdk.Runner.Profiling;

/// <summary>Turns code addresses into method names, and caches them for one profile.</summary>
internal sealed class MethodNames
{
    private readonly Dictionary<long, string?> _names = [];

    public string[] Of(long[] stack) => [.. stack.Select(NameAt).OfType<string>()];

    private static string? NameOf(MethodBase? method) => method switch
    {
        null => null,
        { DeclaringType: null } => "(dynamic method)", // That of a compiled regular expression has the pattern in its name.

        // The sampler itself makes a running thread enter these methods.
        _ when method.DeclaringType == typeof(Thread) && method.Name.Contains("PollGC", StringComparison.Ordinal) => null,

        // The compiler moves the body of the async method or iterator Run into a nested type <Run>d__1.
        { Name: "MoveNext", DeclaringType: { Name: ['<', ..] name, DeclaringType: { } owner } }
            when name.LastIndexOf('>') is > 1 and var end => $"{NameOf(owner)}.{name[1..end]}",
        _ => $"{NameOf(method.DeclaringType)}.{method.Name}",
    };

    private static string? NameOf(Type type) => (type.IsGenericType ? type.GetGenericTypeDefinition() : type).FullName;

    private string? NameAt(long address) =>
        _names.TryGetValue(address, out var name) ? name : _names[address] = NameOf(RuntimeTracing.MethodAt(address));
}
