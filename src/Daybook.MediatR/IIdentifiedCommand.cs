namespace Daybook.MediatR;

/// <summary>
/// A request that carries its own command id, so that a client's retry has no second effect. Implement it explicitly, because the id is not
/// part of the command's content. Other requests get a new id each time they are sent.
/// </summary>
public interface IIdentifiedCommand
{
    /// <summary>The command's id, which must be the same for every retry, such as <c>CommandId.From("deposit", key)</c>.</summary>
    CommandId CommandId { get; }
}
