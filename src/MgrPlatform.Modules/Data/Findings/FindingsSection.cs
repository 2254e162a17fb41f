namespace MgrPlatform.Modules.Data.Findings;

/// <summary>Lines of text or a table, after the findings. A table with a chart is not printed as text.</summary>
internal sealed partial record FindingsSection
{
    private FindingsSection Validate(FindingsReader reader) =>
        Table is not null && Lines.Length > 0 ? throw reader.Invalid("lines", "cannot be combined with a table") : this;
}
