namespace Daybook;

/// <summary>A store that the application has created itself, and that can share resources with the other stores of its book.</summary>
internal interface IBookPart
{
    /// <summary>Called before the book opens. The store must also work while that book is closed.</summary>
    void Join(IStorageBuilder book);
}
