using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The methods of a module class that are commands, and those that other modules may call.</summary>
internal sealed class CommandTable
{
    private readonly Dictionary<string, MethodCall> _commands = new(StringComparer.Ordinal);
    private readonly Dictionary<string, MethodCall> _remote = new(StringComparer.Ordinal);
    private readonly JsonArray _declarations = [];

    public CommandTable(Type type, DeclarationErrors errors)
    {
        foreach (var method in type.GetMethods(MethodCall.AllMethods))
        {
            if (method.GetCustomAttribute<ModuleCommandAttribute>() is { } command)
            {
                errors.Collect(() => AddCommand(method, command, errors));
            }

            if (method.GetCustomAttribute<RemoteMethodAttribute>() is { } remote)
            {
                errors.Collect(() => AddRemote(type, method, remote.Name ?? SnakeCase.OfMethod(method.Name), remote.ReadOnly));
            }
        }
    }

    public List<string> ReadOnlyMethods { get; } = [];

    public JsonArray Declarations(IEnumerable<DeclaredCommand> more)
    {
        var all = (JsonArray)_declarations.DeepClone();
        foreach (var command in more)
        {
            all.Add(Declaration(command));
        }

        return all;
    }

    public MethodCall? Find(string prefix) => _commands.GetValueOrDefault(prefix);

    public MethodCall? FindRemote(string method) => _remote.GetValueOrDefault(method);

    private static JsonObject Declaration(DeclaredCommand command) => new()
    {
        ["cmd"] = command.Signature,
        ["desc"] = command.Description,
        ["perm"] = command.Permission,
        ["poll"] = command.Poll,
        ["secret_args"] = ProtocolJson.From(command.SecretArguments),
    };

    private void AddRemote(Type type, MethodInfo method, string name, bool isReadOnly)
    {
        if (!_remote.TryAdd(name, new MethodCall(method, typeof(CommandContext))))
        {
            throw new ModuleCallException(-ErrorCode.Exists, $"{type.Name} has two remote methods '{name}'; rename one.");
        }

        if (isReadOnly)
        {
            ReadOnlyMethods.Add(name);
        }
    }

    private void AddCommand(MethodInfo method, ModuleCommandAttribute command, DeclarationErrors errors)
    {
        var prefix = string.Join(' ', command.Prefix.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        var call = new MethodCall(method, typeof(CommandContext));
        if (prefix.Length == 0 || !_commands.TryAdd(prefix, call))
        {
            throw new ModuleCallException(
                -ErrorCode.Exists,
                prefix.Length == 0
                    ? $"{method.DeclaringType?.Name}.{method.Name} is a command without a name."
                    : $"{method.DeclaringType?.Name} has two commands '{prefix}'; rename one.");
        }

        var signature = new StringBuilder(prefix);
        var help = new JsonObject();
        foreach (var argument in call.Arguments.Where(static argument => !argument.IsInjected))
        {
            errors.Collect(() => signature.Append(' ').Append(argument.Declaration()));
            if (argument.Attribute is { } attribute && (attribute.Description ?? attribute.Example) is not null)
            {
                help[argument.Name] = new JsonObject { ["desc"] = attribute.Description ?? "", ["example"] = attribute.Example ?? "" };
            }
        }

        var declaration = Declaration(new DeclaredCommand(signature.ToString(), command.Description, command.Permission, command.Poll)
        {
            SecretArguments = [.. call.Arguments.Where(static argument => argument.IsSecret).Select(static argument => argument.Name)],
        });
        declaration["arg_help"] = help;
        _declarations.Add(declaration);
    }
}
