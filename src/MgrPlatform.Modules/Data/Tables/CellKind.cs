namespace MgrPlatform.Modules.Data.Tables;

/// <summary>How the plain format prints the numbers of a column.</summary>
internal enum CellKind
{
    Text,
    Number,
    Bytes,

    /// <summary>A fraction: 0.5 is 50%.</summary>
    Percent,

    /// <summary>In seconds.</summary>
    Duration,

    /// <summary>In seconds since 1970.</summary>
    Time,
}
