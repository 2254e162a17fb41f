using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Options;
using MgrPlatform.Modules.Runs.Sandbox;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Runs.Declarations;

/// <summary>
/// A validated <c>set_module_option</c>. Ceph's dashboard saves a form by writing every announced option back. For one that is not
/// set, it writes the announced default, which may be empty, or Python's <c>None</c>.
/// </summary>
/// <param name="Text">What to store; null removes the option.</param>
/// <param name="IsRedundant">The sandbox or limit has this value already, perhaps for this manager only, so it is not written.</param>
internal sealed record OptionChange(string? Text, bool IsRedundant)
{
    /// <param name="declared">Null while the module's own options are not known.</param>
    /// <param name="stored">The option's current text.</param>
    /// <exception cref="ModuleCallException">The option is unknown, or the value is invalid.</exception>
    public static OptionChange Of(string module, OptionTable? declared, string name, string? text, string? stored)
    {
        if (declared?.Find(name) is not null)
        {
            return new OptionChange(Normalize(declared, name, text), IsRedundant: false);
        }

        var announced = new OptionTable(module, HostOptions.AddTo(declared?.Declarations ?? []));
        if (announced.Find(name) is not { } option)
        {
            return declared is null ? throw NotKnown(module) : new OptionChange(Normalize(announced, name, text), IsRedundant: false);
        }

        var value = option.Default is null && IsBlank(text) ? null : Normalize(announced, name, text);
        if (value == (stored is null ? null : announced.Parse(name, stored, out _)?.Text ?? stored))
        {
            return new OptionChange(stored, IsRedundant: true);
        }

        // A module that has not declared its options yet may have one of this name.
        return name == OperatorSandbox.OptionName && OperatorSandbox.Parse(value).DescribeProblem(module, declared is null) is { } problem
            ? throw new ModuleCallException(-Errno.Invalid, problem)
            : new OptionChange(value, IsRedundant: false);
    }

    public static ModuleCallException NotKnown(string module) =>
        new(-Errno.NotFound, $"module '{module}' is not running, so its options are not known");

    private static bool IsBlank(string? text) => text is null or "" or "None";

    private static string? Normalize(OptionTable table, string name, string? text)
    {
        if (text is null)
        {
            return null;
        }

        if (table.Parse(name, text, out var error) is { } value)
        {
            return value.Text;
        }

        var isDefault = table.Find(name) is { IsSecret: false } option && IsDefault(option.Default?.ToString(), text);
        return isDefault ? null : throw new ModuleCallException(-Errno.Invalid, error);
    }

    private static bool IsDefault(string? declared, string text) => text == declared || (IsBlank(declared) && IsBlank(text));
}
