namespace Daybook;

/// <summary>An exception that may or may not deny access, such as one that carries an HTTP status.</summary>
internal interface IAccessError
{
    bool DeniesAccess { get; }
}
