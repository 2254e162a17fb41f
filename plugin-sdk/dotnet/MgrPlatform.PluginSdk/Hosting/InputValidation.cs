using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>
/// Applies validation attributes to arguments and request bodies. It avoids the class Validator, whose cache cannot be cleared and
/// would keep a module from unloading.
/// </summary>
internal static class InputValidation
{
    /// <exception cref="CommandException">The value is invalid.</exception>
    [MethodImpl(MethodImplOptions.NoInlining)] // A precompiled caller would load the attributes' assembly for every module.
    public static void CheckArgument(object? value, ParameterInfo parameter, string name, MgrModule module) =>
        Check(value, parameter.GetCustomAttributes<ValidationAttribute>(), new ValidationContext(module, name, null, null));

    /// <exception cref="CommandException">The body or an object in it is invalid.</exception>
    public static void CheckBody(object body) => Visit(body, "$", new HashSet<object>(ReferenceEqualityComparer.Instance));

    /// <summary>Includes those of the constructor's parameter, because that is where a positional record has them.</summary>
    public static List<T> AttributesOf<T>(PropertyInfo property)
        where T : Attribute =>
    [
        .. property.GetCustomAttributes<T>(),
        .. property.ReflectedType!.GetConstructors()
            .Concat(property.DeclaringType!.GetConstructors(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance))
            .SelectMany(static constructor => constructor.GetParameters())
            .Where(parameter => property.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase))
            .Distinct()
            .SelectMany(static parameter => parameter.GetCustomAttributes<T>()),
    ];

    private static void Visit(object? value, string path, HashSet<object> seen)
    {
        if (value is null or string or byte[] or JsonNode || !seen.Add(value))
        {
            return;
        }

        if (value is IDictionary map)
        {
            foreach (DictionaryEntry entry in map)
            {
                Visit(entry.Value, $"{path}.{entry.Key}", seen);
            }
        }
        else if (value is IEnumerable items && !IsDefaultStruct(value))
        {
            foreach (var (index, item) in items.Cast<object>().Index())
            {
                Visit(item, $"{path}[{index}]", seen);
            }
        }
        else if (!FrameworkTypes.IsIn(value.GetType(), "System"))
        {
            VisitObject(value, path, seen);
        }
    }

    // An ImmutableArray that the body omits cannot be enumerated.
    private static bool IsDefaultStruct(object value) => value is ValueType && value.Equals(Activator.CreateInstance(value.GetType()));

    private static void VisitObject(object owner, string path, HashSet<object> seen)
    {
        var type = owner.GetType();
        foreach (var property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance))
        {
            var rules = AttributesOf<ValidationAttribute>(property);
            var isInput = ReadContract.SetterOf(property) is not null && !InheritedAttributes.IsIgnored(property);
            if (property.CanRead && property.GetIndexParameters().Length == 0 && (isInput || rules.Count > 0))
            {
                var name = $"{path}.{InheritedAttributes.NameOf(property)}";
                var value = property.GetValue(owner);
                Check(value, rules, new ValidationContext(owner, name, null, null) { MemberName = property.Name });
                Visit(isInput ? value : null, name, seen);
            }
        }

        var context = new ValidationContext(owner, path, null, null);
        Check(owner, type.GetCustomAttributes<ValidationAttribute>(), context);
        ThrowFirst((owner as IValidatableObject)?.Validate(context) ?? []);
    }

    private static void Check(object? value, IEnumerable<ValidationAttribute> rules, ValidationContext context) =>
        ThrowFirst(rules.Select(rule => Apply(rule, value, context)));

    private static ValidationResult? Apply(ValidationAttribute rule, object? value, ValidationContext context)
    {
        try
        {
            return rule.GetValidationResult(value, context);
        }
        catch (OverflowException)
        {
            return new ValidationResult(rule.FormatErrorMessage(context.DisplayName)); // Range(0, 100) converts a long to an int.
        }
    }

    private static void ThrowFirst(IEnumerable<ValidationResult?> results)
    {
        if (results.FirstOrDefault(static result => result is not null) is { } failure)
        {
            throw new CommandException(ErrorCode.Invalid, failure.ErrorMessage ?? "the value is invalid");
        }
    }
}
