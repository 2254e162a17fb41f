using System.Collections.Concurrent;
using System.Text.Json;

namespace MgrPlatform.Contract;

/// <summary>The members that the schema defines for an object from a runner. A list has the shape of its items.</summary>
public sealed partial class MessageShape
{
    private const string AnyName = "*";

    private static readonly ConcurrentDictionary<string, MessageShape> Shapes = new();

    private readonly string[] _names;
    private readonly MessageShape?[] _children;

    private MessageShape(string path)
    {
        Path = path;
        _names = NamesByPath[path];
        _children = Array.ConvertAll(_names, name => Find($"{path}.{name}"));
    }

    /// <summary>Such as <c>get_what_if.params.change</c> or <c>command.result.findings</c>.</summary>
    public string Path { get; }

    public IReadOnlyList<string> Names => _names;

    /// <returns>Null if the schema does not name the members at this path.</returns>
    public static MessageShape? Find(string path) =>
        NamesByPath.ContainsKey(path) ? Shapes.GetOrAdd(path, static known => new MessageShape(known)) : null;

    /// <summary>Reports each member at any depth that the schema does not define, with the shape of its object.</summary>
    public void FindUnknown(JsonElement value, Action<MessageShape, string> report)
    {
        if (value.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in value.EnumerateArray())
            {
                FindUnknown(item, report);
            }
        }
        else if (value.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in value.EnumerateObject())
            {
                Check(member, report);
            }
        }
    }

    private void Check(JsonProperty member, Action<MessageShape, string> report)
    {
        for (var index = 0; index < _names.Length; index++)
        {
            if (_names[index] == AnyName || member.NameEquals(_names[index]))
            {
                _children[index]?.FindUnknown(member.Value, report);
                return;
            }
        }

        report(this, member.Name);
    }
}
