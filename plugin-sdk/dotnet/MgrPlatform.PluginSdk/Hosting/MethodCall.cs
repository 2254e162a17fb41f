using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>A method of the module that can be called with JSON arguments, whatever it returns and however it waits.</summary>
internal sealed class MethodCall
{
    public const BindingFlags AllMethods =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.FlattenHierarchy;

    private readonly MethodInfo _method;

    /// <param name="method">The method.</param>
    /// <param name="context">The type of parameter that gets the request instead of an argument.</param>
    public MethodCall(MethodInfo method, Type context)
    {
        _method = method;
        if (method.IsGenericMethodDefinition || method.GetParameters().Any(static parameter => parameter.ParameterType.IsByRef))
        {
            throw new ModuleCallException(
                -ErrorCode.Invalid, $"{method.DeclaringType?.Name}.{method.Name} has type or ref parameters, which a command cannot have.");
        }

        var nullability = new NullabilityInfoContext();
        Arguments = [.. method.GetParameters().Select(parameter => new MethodArgument(parameter, nullability, context))];
    }

    public IReadOnlyList<MethodArgument> Arguments { get; }

    public MethodInfo Method => _method;

    public string Name => $"{_method.DeclaringType?.Name}.{_method.Name}";

    public ModuleCallException Invalid(string problem) => new(-ErrorCode.Invalid, $"{Name} {problem}");

    /// <summary>An async void method would seem to finish at its first await, and its exception would end the process.</summary>
    public void RequireAwaitable()
    {
        if (_method.ReturnType == typeof(void) && _method.IsDefined(typeof(AsyncStateMachineAttribute)))
        {
            throw Invalid("is async void; make it return a Task.");
        }
    }

    /// <summary>Calls the method; arguments that are not among the positional ones are taken by name.</summary>
    public async ValueTask<object?> InvokeAsync(
        MgrModule module, JsonArray? positional, JsonObject named, object? context, CancellationToken cancellationToken)
    {
        var values = new object?[Arguments.Count];
        var next = 0;
        for (var i = 0; i < values.Length; i++)
        {
            var argument = Arguments[i];
            var given = argument.IsInjected ? null
                : next < (positional?.Count ?? 0) ? positional![next++]
                : named[argument.Name];
            values[i] = argument.Bind(given, context, module, cancellationToken);
        }

        if (next < (positional?.Count ?? 0))
        {
            throw new CommandException(ErrorCode.Invalid, $"{_method.Name} takes {next} arguments, {positional!.Count} were given");
        }

        var result = await InvokeAsync(module, values).ConfigureAwait(false);
        return await CollectAsync(result, module.Host, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Calls the method with a value for each parameter, and waits for its result.</summary>
    public ValueTask<object?> InvokeAsync(MgrModule module, object?[] values)
    {
        var returned = _method.Invoke(_method.IsStatic ? null : module, BindingFlags.DoNotWrapExceptions, null, values, null);

        // The task may be a helper's, with a value that the method's signature does not publish.
        var hasNoResult = _method.ReturnType == typeof(Task);
        return UnwrapAsync(hasNoResult && returned is Task task ? new ValueTask(task) : returned);
    }

    /// <summary>Turns an asynchronous sequence into a JSON list, and returns any other result unchanged.</summary>
    public static async ValueTask<object?> CollectAsync(object? result, ModuleHost host, CancellationToken cancellationToken) =>
        result is not null && AsyncSequence.ItemTypeOf(result.GetType()) is { } itemType
            ? await AsyncSequence.CollectAsync(result, itemType, host, cancellationToken).ConfigureAwait(false)
            : result;

    private static async ValueTask<object?> UnwrapAsync(object? returned)
    {
        switch (returned)
        {
            case Task<string> text:
                return await text.ConfigureAwait(false);
            case Task<CommandReply> reply:
                return await reply.ConfigureAwait(false);
            case Task task:
                await task.ConfigureAwait(false);
                return Result(task);
            case ValueTask valueTask:
                await valueTask.ConfigureAwait(false);
                return null;
            case null:
                return null;
            default:
                break;
        }

        var type = returned.GetType();
        if (!type.IsGenericType || type.GetGenericTypeDefinition() != typeof(ValueTask<>))
        {
            return returned;
        }

        var asTask = (Task)type.GetMethod(nameof(ValueTask<>.AsTask))!.Invoke(returned, null)!;
        await asTask.ConfigureAwait(false);
        return Result(asTask);
    }

    private static object? Result(Task task)
    {
        // An async method without a result is a Task of a hidden type of the runtime.
        var property = task.GetType().GetProperty(nameof(Task<>.Result));
        return property is null || property.PropertyType.FullName == "System.Threading.Tasks.VoidTaskResult"
            ? null
            : property.GetValue(task);
    }
}
